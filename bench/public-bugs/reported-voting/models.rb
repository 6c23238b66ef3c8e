require 'bcrypt'
# Development cost, as the machine is small.
ActiveModel::SecurePassword.min_cost = true

class ApplicationRecord < ActiveRecord::Base
  self.abstract_class = true
  connects_to database: { writing: :primary, reading: :replica }

  def self.on_replica(&block) = ActiveRecord::Base.connected_to(role: :reading, &block)
end

class User < ApplicationRecord
  has_secure_password
  has_many :sessions
  has_many :ballot_lines
  has_many :notifications
  has_many :proposals
  validates :email, format: /\A\S+@\S+\z/, uniqueness: true

  def moderator? = role == 'moderator'
end

class Session < ApplicationRecord
  belongs_to :user
  has_secure_token
end

class Budget < ApplicationRecord
  has_many :proposals
  validates :name, presence: true
  validates :amount, numericality: { greater_than: 0 }
  before_create { self.slug = name.parameterize }

  def to_param = slug
  def spent_by(user) = user.ballot_lines.where(budget: self).joins(:proposal).sum(:price)
end

class Proposal < ApplicationRecord
  belongs_to :budget, counter_cache: true
  belongs_to :user
  has_many :comments, -> { where(deleted_at: nil) }
  validates :title, presence: true
  validates :price, numericality: { greater_than: 0 }
  after_create_commit { NotifyModeratorsJob.enqueue_safely(id, wait: 1.second) }
end

class Comment < ApplicationRecord
  belongs_to :proposal, counter_cache: true
  belongs_to :user
  validates :body, presence: true

  def discard!(actor)
    transaction do
      lock! if FIXED
      next if deleted_at

      update!(deleted_at: Time.current)
      Proposal.decrement_counter(:comments_count, proposal_id)
      Audit.create!(user: actor, auditable: self, action: 'delete')
    end
  end
end

class BallotLine < ApplicationRecord
  belongs_to :budget
  belongs_to :proposal
  belongs_to :user
  validates :proposal_id, uniqueness: { scope: :user_id }
  validate { errors.add(:base, 'Insufficient funds') if budget.spent_by(user) + proposal.price > budget.amount }
end

class Announcement < ApplicationRecord
  validates :title, :publish_at, presence: true
  after_save_commit do
    PublishAnnouncementJob.enqueue_safely(id, wait_until: publish_at) if saved_change_to_publish_at?
  end
end

class Notification < ApplicationRecord
  belongs_to :user
  belongs_to :proposal
end

class Audit < ApplicationRecord
  belongs_to :user
  belongs_to :auditable, polymorphic: true
end
