require 'active_record'
require 'openssl'
require 'securerandom'

FIXED = ENV.fetch('V') == 'new'
ActiveRecord::Base.establish_connection(ENV.fetch('DATABASE_URL'))

class Conflict < StandardError; end

class Member < ActiveRecord::Base
  has_one :membership
  has_many :bookings
  has_many :purchases
  has_many :audits
  validates :email, :name, :password_digest, presence: true
  validates :email, uniqueness: true
  after_update { audits.create!(fields: saved_changes.keys.join(',')) if saved_changes? }

  def password=(password)
    self.password_digest = digest(password, SecureRandom.hex(8)) if password.present?
  end

  def password?(password) = OpenSSL.secure_compare(password_digest, digest(password, password_digest[0, 16]))

  def buy_pack!(reference)
    with_lock do
      next if FIXED && purchases.exists?(reference:)

      purchases.create!(reference:, credits: 5, cents: 4500)
      Member.update_counters(id, credits: 5)
    end
  end

  def spend_credit!
    raise Conflict, 'Buy a class pack first' if Member.where(id:, credits: 1..).update_counters(credits: -1).zero?
  end

  private

  def digest(password, salt)
    salt + OpenSSL::KDF.pbkdf2_hmac(password, salt:, iterations: 20_000, length: 32, hash: 'sha256').unpack1('H*')
  end
end

class Lesson < ActiveRecord::Base
  has_many :bookings
  validates :title, :starts_at, presence: true
  validates :capacity, numericality: { only_integer: true, greater_than: 0 }

  def full? = bookings.where(status: %w[confirmed attended]).count >= capacity

  def book!(member)
    transaction do
      lock! if FIXED
      booking = bookings.create!(member:, status: full? ? 'waiting' : 'confirmed')
      member.spend_credit!
      booking
    end
  end

  def promote_waiting!
    with_lock { bookings.where(status: 'waiting').order(:id).lock.first&.update!(status: 'confirmed') unless full? }
  end
end

class Booking < ActiveRecord::Base
  belongs_to :member
  belongs_to :lesson

  def cancel! = FIXED ? lesson.with_lock { release } : release

  def check_in!
    with_lock do
      raise Conflict, "This booking is #{status}" unless status == 'confirmed'

      update!(status: 'attended')
      Visit.create!(member_id:, booking_id: id)
    end
  end

  private

  def release
    changed = Booking.where(id:, status: %w[confirmed waiting]).update_all(status: 'cancelled', updated_at: Time.now.utc)
    raise Conflict, 'This booking cannot be cancelled' if changed.zero?

    Member.update_counters(member_id, credits: 1)
    lesson.promote_waiting!
  end
end

class Membership < ActiveRecord::Base
  validates :plan, inclusion: %w[off-peak anytime]
  after_create_commit { IssuePassJob.enqueue(id) }
end

class Visit < ActiveRecord::Base
  belongs_to :member, counter_cache: true
end

class Purchase < ActiveRecord::Base
  validates :reference, presence: true
end

class Audit < ActiveRecord::Base; end
