# Idea boards: owners add cards, and each user votes for cards up to the board's budget.
require 'sinatra'
require_relative 'models'

set bind: '0.0.0.0', port: 8000, server: :puma, server_settings: { Threads: '8:8' }

helpers do
  def input = @input ||= JSON.parse(request.body.read)
  def failure(code, message) = [code, { error: message }.to_json]

  def user
    @user ||= User.find_by(token: env['HTTP_AUTHORIZATION'].to_s.delete_prefix('Bearer '))
    @user or halt failure(401, 'Invalid token')
  end
end

before { content_type :json }
before('/api/*') { user }
after { Record.clear_active_connections! }
error(JSON::ParserError) { failure(400, 'Invalid JSON') }
error(ActiveRecord::RecordNotFound) { failure(404, 'Not found') }
error(ActiveRecord::RecordNotUnique) { failure(409, 'Already exists') }
error(ActiveRecord::RecordInvalid) { |e| failure(422, e.message) }
error { failure(500, 'Internal server error') }

get('/health') { { ok: Record.connection.active? }.to_json }

post('/signup') { [201, User.create!(input.slice('email', 'password')).to_json(only: %i[id email])] }

post '/login' do
  account = User.find_by(email: input['email'].to_s)&.authenticate(input['password'])
  account ? account.to_json(only: :token) : failure(401, 'Invalid email or password')
end

get('/api/boards') { user.boards.order(:id).to_json }
get('/api/boards/:id') { |id| Board.find(id).to_json(include: :cards) }

# ownerless-board: https://github.com/SeedCompany/cord-api-v3/issues/1415
post '/api/boards' do
  transaction_if_fixed do
    board = Board.create!(input.slice('name', 'budget'))
    board.memberships.create!(user:, role: 'owner')
    [201, board.to_json]
  end
end

# same-position: https://github.com/brendon/acts_as_list/issues/76
post '/api/boards/:id/cards' do |id|
  board = user.boards.find(id)
  [201, lock_if_fixed(board) { board.cards.create!(input.slice('title', 'cost')) }.to_json]
end

# over-budget: https://github.com/decidim/decidim/issues/862
post '/api/cards/:id/votes' do |id|
  card = Card.find(id)
  [201, lock_if_fixed(card.board) { Vote.create!(user:, card:) }.to_json]
end

post '/api/boards/:id/follow' do |id|
  board = Board.find(id)
  board.with_lock { board.follows.find_or_create_by!(user:) }
  { following: true }.to_json
end

# double-unfollow: https://github.com/mastodon/mastodon/pull/18527
delete '/api/boards/:id/follow' do |id|
  board = Board.find(id)
  lock_if_fixed(board) { board.follows.find_by(user:)&.destroy! }
  { following: false }.to_json
end

get('/api/export') { user.to_json(only: %i[exporting export]) }

post '/api/export' do
  user.with_lock do
    next failure(409, 'An export is in progress') if user.exporting

    user.update!(exporting: true)
    ExportJob.create!(user:)
    [202, user.to_json(only: :exporting)]
  end
end
