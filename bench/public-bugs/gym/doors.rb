# Door access system mock. A member has one pass, and state survives a restart.
require 'json'
require 'pstore'
require 'sinatra'

PASSES = PStore.new('/tmp/passes', true).tap { _1.ultra_safe = true }
LOCK = Mutex.new
before { content_type :json }

put '/passes/:member' do
  pass = JSON.parse(request.body.read)
  LOCK.synchronize { PASSES.transaction { PASSES[params[:member]] = pass } }.to_json
end

get '/passes/:member' do
  (LOCK.synchronize { PASSES.transaction(true) { PASSES[params[:member]] } } || halt(404)).to_json
end
