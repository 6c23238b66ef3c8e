require 'logger'
require 'active_record'

FIXED = ENV.fetch('V') == 'new'

class Record < ActiveRecord::Base
  self.abstract_class = true
end

ActiveRecord::Base.establish_connection(url: ENV.fetch('DATABASE_URL'), pool: 10, connect_timeout: 5)
Record.transaction do
  Record.connection.execute('select pg_advisory_xact_lock(1)')
  Record.connection.execute(File.read("#{__dir__}/schema.sql")) unless Record.connection.table_exists?(:users)
end
Record.clear_active_connections!

class User < Record
  has_secure_password
  has_secure_token
  has_many :memberships
  has_many :boards, through: :memberships
  has_many :votes
  has_many :voted_cards, through: :votes, source: :card
  validates :email, presence: true

  def perform_export!
    update!(exporting: false, export: { boards: boards.pluck(:name), votes: voted_cards.pluck(:title) })
  end
end

class Board < Record
  has_many :memberships
  has_many :follows
  has_many :cards, -> { order(:position) }
  validates :name, presence: true
  validates :budget, numericality: { greater_than: 0 }
end

class Membership < Record
  belongs_to :board
  belongs_to :user
end

class Card < Record
  belongs_to :board
  validates :title, presence: true
  validates :cost, numericality: { greater_than: 0 }
  before_create { self.position = board.cards.maximum(:position).to_i + 1 }
end

class Vote < Record
  belongs_to :card
  belongs_to :user
  validate do
    spent = user.voted_cards.where(board: card.board).sum(:cost)
    errors.add(:base, 'Budget exceeded') if spent + card.cost > card.board.budget
  end
end

class Follow < Record
  belongs_to :board
  belongs_to :user
  after_create { Board.increment_counter(:follows_count, board_id) }
  after_destroy { Board.decrement_counter(:follows_count, board_id) }
end

class ExportJob < Record
  belongs_to :user
end

def transaction_if_fixed(&block) = FIXED ? Record.transaction(&block) : yield
def lock_if_fixed(record, &block) = FIXED ? record.with_lock(&block) : yield
