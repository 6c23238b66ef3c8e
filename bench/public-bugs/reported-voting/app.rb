require 'logger'
require 'rails'
require 'active_record/railtie'
require 'active_job/railtie'
require 'action_controller/railtie'
require 'sidekiq'
require 'sidekiq/rails'

FIXED = ENV.fetch('V') == 'new'
$stdout.sync = true
Redis.silence_deprecations = true

class Voting < Rails::Application
  config.load_defaults 6.1
  config.root = __dir__
  config.eager_load = false
  config.cache_classes = true
  config.logger = Logger.new($stdout)
  config.log_level = :info
  config.cache_store = :null_store
  config.filter_parameters += [:password]
  config.active_job.queue_adapter = :sidekiq
  config.paths['app/views'] = ['views']
end
Voting.initialize!
%w[models jobs controllers].each { |name| require_relative name }

Voting.routes.draw do
  resources :users, only: %i[new create]
  resource :session, only: %i[new create destroy]
  resources :notifications, only: :index
  resources :announcements, only: %i[index show create update]
  resources :budgets, only: %i[index show create], shallow: true do
    resources :ballot_lines, only: %i[create destroy]
    resources(:proposals, only: %i[show create update]) { resources :comments, only: %i[create destroy] }
  end
  get 'stats', to: 'budgets#stats'
  root 'budgets#index'
end

Sidekiq.configure_server do |config|
  config.options[:poll_interval_average] = 1
  config.on(:startup) do
    File.write('/tmp/ready', '')
    Thread.new do
      loop do
        sleep 3
        SweepJob.enqueue_safely
      end
    end
  end
end
