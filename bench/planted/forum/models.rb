require 'pg'

module Database
  LOCK = Mutex.new

  def self.connect(&block) = PG.connect(ENV['DATABASE_URL'], connect_timeout: 3, &block)

  def self.read(sql) = LOCK.synchronize { (@reader ||= connect).exec(sql).to_a }

  def self.first(sql, *values)
    connect { |connection| connection.exec_params(sql, values).first }
  rescue PG::Error => error
    warn error.full_message(highlight: false)
    nil
  end
end

module Topic
  def self.all = Database.read('select * from topics order by id')
end

module Member
  def self.find(id) = Database.first('select * from members where id = $1', id)
end

Reply = Struct.new(:body) do
  def save
    Database.connect { |connection| connection.exec_params('insert into replies (body) values ($1)', [body]) }
    true
  rescue PG::Error => error
    warn error.full_message(highlight: false)
    false
  end
end
