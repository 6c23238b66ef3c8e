class ApplicationJob < ActiveJob::Base
  retry_on StandardError, wait: 2.seconds, attempts: 30

  # The record is already committed, so a queue outage must not fail the request.
  def self.enqueue_safely(*args, **options)
    set(options).perform_later(*args)
  rescue Redis::BaseError => e
    Rails.logger.error("#{name} not enqueued: #{e.message}")
  end
end

class NotifyModeratorsJob < ApplicationJob
  discard_on ActiveRecord::RecordNotFound

  def perform(id)
    proposal = FIXED ? Proposal.find(id) : ApplicationRecord.on_replica { Proposal.find(id) }
    Proposal.transaction do
      next if Proposal.where(id: id, notified_at: nil).update_all(notified_at: Time.current, lock_version: Arel.sql('lock_version')).zero?

      User.where(role: 'moderator').find_each { |user| user.notifications.create!(proposal: proposal) }
    end
  end
end

class PublishAnnouncementJob < ApplicationJob
  def perform(id)
    announcement = Announcement.find(id)
    announcement.with_lock do
      next if announcement.published_at
      next if FIXED && announcement.publish_at.future?

      announcement.update!(published_at: Time.current)
    end
  end
end

class SweepJob < ApplicationJob
  def perform
    Session.where(created_at: ..14.days.ago).delete_all
    Announcement.where(published_at: nil, publish_at: ..3.seconds.ago).ids.each { |id| PublishAnnouncementJob.perform_later(id) }
    return unless FIXED

    Proposal.where(notified_at: nil, created_at: ..3.seconds.ago).ids.each { |id| NotifyModeratorsJob.perform_later(id) }
  end
end
