require 'sinatra'
require_relative 'jobs'

ActiveRecord::Base.connection_pool.with_connection { _1.execute(File.read("#{__dir__}/schema.sql")) }

set :server_settings, Threads: '8:8'
set :sessions, key: 'gym.session', same_site: :lax
set :session_secret, ENV.fetch('SESSION_SECRET', 'trial' * 16)
use Rack::Protection::AuthenticityToken

helpers do
  def h(text) = Rack::Utils.escape_html(text.to_s)
  def member = @member ||= Member.find_by(id: session[:member_id]) || redirect('/')

  def form(action, label, hidden: {}, **fields)
    hidden = { authenticity_token: Rack::Protection::AuthenticityToken.token(session), **hidden }
    inputs = hidden.map { |name, value| %(<input type="hidden" name="#{name}" value="#{h value}">) } +
             fields.map { |name, value| %(<label>#{name} <input type="#{name == :password ? name : :text}" name="#{name}" value="#{h value}"></label>) }
    %(<form method="post" action="#{action}">#{inputs.join}<button>#{label}</button></form>)
  end

  def done(path, notice)
    session[:notice] = notice
    redirect path, 303
  end
end

after { ActiveRecord::Base.clear_active_connections! }
error(ActiveRecord::RecordNotFound) { [404, 'Not found'] }
error(ActiveRecord::RecordInvalid) { [422, h(env['sinatra.error'].message)] }
error(ActiveRecord::RecordNotUnique) { [409, 'This already exists'] }
error(ActiveRecord::StaleObjectError) { [409, 'Your profile has changed. Reload the page and try again'] }
error(Conflict) { [409, h(env['sinatra.error'].message)] }

before '/staff/*' do
  auth = Rack::Auth::Basic::Request.new(env)
  halt 401, { 'WWW-Authenticate' => 'Basic realm="Staff"' }, '' unless auth.provided? && auth.credentials == %w[staff trial]
end

get('/') { erb :home }
get('/account') { erb :account }
get('/staff/lessons/new') { erb :new_lesson }
get('/lessons/:id') { erb :lesson, locals: { lesson: Lesson.find(params[:id]) } }

post '/members' do
  session[:member_id] = Member.create!(params.slice(:email, :name, :password).to_h).id
  done '/account', 'Welcome'
end

post '/session' do
  found = Member.find_by(email: params[:email])
  halt 401, 'Wrong email or password' unless found&.password?(params[:password].to_s)
  session[:member_id] = found.id
  done '/account', 'Signed in'
end

post '/profile' do
  member.update!(params.slice(:name, :phone, :lock_version).to_h)
  done '/account', 'Profile saved'
end

post '/membership' do
  Membership.create!(member_id: member.id, plan: params[:plan])
  done '/account', 'Membership started. Your door pass will be active shortly'
end

post '/packs' do
  member.buy_pack!(params[:reference])
  done '/account', 'The class pack was added to your bill'
end

post '/staff/lessons' do
  lesson = Lesson.create!(params.slice(:title, :starts_at, :capacity).to_h)
  done "/lessons/#{lesson.id}", 'Class scheduled'
end

post '/lessons/:id/bookings' do
  booking = Lesson.find(params[:id]).book!(member)
  done '/account', booking.status == 'waiting' ? 'You are on the waiting list' : 'Class booked'
end

post '/bookings/:id/cancel' do
  member.bookings.find(params[:id]).cancel!
  done '/account', 'Booking cancelled'
end

post '/bookings/:id/check-in' do
  member.bookings.find(params[:id]).check_in!
  done '/account', 'Checked in'
end

__END__
@@ layout
<!doctype html>
<title>Gym</title>
<p role="status"><%= h session.delete(:notice) %></p>
<%= yield %>

@@ home
<%= form '/members', 'Join', email: '', name: '', password: '' %>
<%= form '/session', 'Sign in', email: '', password: '' %>

@@ new_lesson
<%= form '/staff/lessons', 'Schedule', title: '', starts_at: '', capacity: 12 %>

@@ lesson
<h1><%= h lesson.title %></h1>
<%= form "/lessons/#{lesson.id}/bookings", lesson.full? ? 'Join the waiting list' : 'Book' %>

@@ account
<h1><%= h member.name %></h1>
<p>Member number: <%= member.id %>. Credits: <%= member.credits %>. Visits: <%= member.visits_count %>.</p>
<%= form '/profile', 'Save', hidden: { lock_version: member.lock_version }, name: member.name, phone: member.phone %>
<%= form '/packs', 'Buy five classes', hidden: { reference: SecureRandom.uuid } %>
<% if member.membership %>
  <p>Door pass: <%= member.membership.pass_issued_at ? 'active' : 'pending' %></p>
<% else %>
  <%= form '/membership', 'Start membership', plan: 'anytime' %>
<% end %>
<% member.bookings.includes(:lesson).order(:id).each do |booking| %>
  <h2><%= h booking.lesson.title %>: <%= booking.status %></h2>
  <%= form "/bookings/#{booking.id}/cancel", 'Cancel' if %w[confirmed waiting].include?(booking.status) %>
  <%= form "/bookings/#{booking.id}/check-in", 'Check in' if booking.status == 'confirmed' %>
<% end %>
