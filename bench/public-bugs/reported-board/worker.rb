require_relative 'models'

# stuck-export: https://github.com/diaspora/diaspora/pull/7535
def run_next_job
  transaction_if_fixed do
    job = ExportJob.lock('for update skip locked').first
    job&.destroy!
    job&.user&.perform_export!
  end
rescue StandardError => e
  warn "Export failed: #{e.message}"
ensure
  Record.clear_active_connections!
end

loop { run_next_job or sleep 0.5 }
