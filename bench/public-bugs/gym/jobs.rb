require 'json'
require 'net/http'
require 'sidekiq'
require_relative 'models'

Redis.silence_deprecations = true

class IssuePassJob
  include Sidekiq::Worker
  sidekiq_retry_in { 1 }

  def self.enqueue(id)
    perform_async(id)
  rescue Redis::BaseError => e
    raise unless FIXED

    Sidekiq.logger.warn(e.message)
  end

  def perform(id)
    membership = Membership.find(id)
    return if membership.pass_issued_at

    Net::HTTP.start('doors', 8000, open_timeout: 5, read_timeout: 5) do |http|
      http.put("/passes/#{membership.member_id}", { plan: membership.plan }.to_json, 'Content-Type' => 'application/json').value
    end
    membership.touch(:pass_issued_at)
  ensure
    ActiveRecord::Base.clear_active_connections!
  end
end

Sidekiq.configure_server do |config|
  config.options[:poll_interval_average] = 2
  next unless FIXED

  config.on(:startup) do
    Thread.new do
      loop do
        sleep 3
        Membership.where(pass_issued_at: nil, created_at: ..(Time.now.utc - 3)).ids.each { IssuePassJob.enqueue(_1) }
      rescue StandardError => e
        Sidekiq.logger.warn(e.message)
      ensure
        ActiveRecord::Base.clear_active_connections!
      end
    end
  end
end
