require 'json'
require 'webrick'
require_relative 'models'

SERVER = WEBrick::HTTPServer.new(Port: 8000, AccessLog: [])

def route(path)
  SERVER.mount_proc(path) do |request, response|
    status, body = yield request
    response.status = status
    response.content_type = 'application/json'
    response.body = body.to_json
  end
end

route('/topics') { [200, Topic.all] }

route('/profile') do
  member = Member.find(1)
  member ? [200, member] : [404, {}]
end

route('/replies') do |request|
  reply = Reply.new(JSON.parse(request.body)['body'])
  reply.save
  [201, reply.to_h]
end

trap('TERM') { SERVER.shutdown }
SERVER.start
