require_relative 'app'
require_relative 'schema'
run Rails.application
