class ApplicationController < ActionController::Base
  protect_from_forgery with: :exception
  layout 'application'
  before_action { redirect_to '/session/new' unless current_user || public_page? }
  helper_method :current_user
  rescue_from(ActiveRecord::RecordInvalid) { |e| render plain: e.message, status: 422 }
  rescue_from(ActiveRecord::RecordNotUnique, ActiveRecord::StaleObjectError) { render plain: 'Conflict', status: 409 }

  private

  def public_page? = false
  def current_user = @current_user ||= session[:token] && Session.find_by(token: session[:token])&.user
  def require_moderator = current_user.moderator? || head(:forbidden)
  def page(scope) = scope.order(id: :desc).limit(20).offset(20 * ([params[:page].to_i, 1].max - 1))
  def audit(record, action) = Audit.create!(user: current_user, auditable: record, action: action)

  def sign_in(user)
    reset_session
    session[:token] = user.sessions.create!.token
  end
end

class UsersController < ApplicationController
  def create
    User.transaction { sign_in User.create!(params.require(:user).permit(:email, :password)) }
    redirect_to '/budgets'
  end

  private def public_page? = true
end

class SessionsController < ApplicationController
  def create
    user = User.find_by(email: params[:email])&.authenticate(params[:password])
    return render :new, status: 401 unless user

    sign_in user
    redirect_to '/budgets'
  end

  def destroy
    Session.where(token: session[:token]).delete_all
    reset_session
    redirect_to '/session/new'
  end

  private def public_page? = true
end

class BudgetsController < ApplicationController
  before_action :require_moderator, only: :create

  def index = @budgets = page(Budget.all)
  def stats = render(json: ApplicationRecord.on_replica { { proposals: Proposal.count, votes: BallotLine.count } })

  def show
    @budget = Budget.find_by!(slug: params[:id])
    @proposals = page(@budget.proposals)
    @lines = current_user.ballot_lines.where(budget: @budget).includes(:proposal)
  end

  def create
    budget = Budget.new(params.require(:budget).permit(:name, :amount))
    Budget.transaction { budget.save! && audit(budget, 'create') }
    redirect_to budget
  end
end

class ProposalsController < ApplicationController
  def show
    @proposal = Proposal.find(params[:id])
    @comments = page(@proposal.comments)
  end

  def create
    budget = Budget.find_by!(slug: params[:budget_id])
    redirect_to budget.proposals.create!(params.require(:proposal).permit(:title, :price).merge(user: current_user))
  end

  def update
    proposal = current_user.proposals.find(params[:id])
    Proposal.transaction do
      proposal.update!(params.require(:proposal).permit(:title, :lock_version))
      audit(proposal, 'update')
    end
    redirect_to proposal
  end
end

class CommentsController < ApplicationController
  def create
    proposal = Proposal.find(params[:proposal_id])
    Comment.create!(proposal: proposal, user: current_user, body: params.require(:comment)[:body])
    redirect_to proposal
  end

  def destroy
    comment = Comment.where(deleted_at: nil).find(params[:id])
    return head :forbidden unless comment.user == current_user || current_user.moderator?

    comment.discard!(current_user)
    redirect_to comment.proposal
  end
end

class BallotLinesController < ApplicationController
  def create
    budget = Budget.find_by!(slug: params[:budget_id])
    line = BallotLine.new(budget: budget, user: current_user, proposal: budget.proposals.find(params[:proposal_id]))
    FIXED ? current_user.with_lock { line.save! } : line.save!
    redirect_to budget
  end

  def destroy
    redirect_to current_user.ballot_lines.find(params[:id]).destroy!.budget
  end
end

class AnnouncementsController < ApplicationController
  before_action :require_moderator, except: :index

  def index = @announcements = page(Announcement.where.not(published_at: nil))
  def show = @announcement = Announcement.find(params[:id])
  def create = redirect_to(Announcement.create!(fields))

  def update
    announcement = Announcement.find(params[:id])
    updated = announcement.with_lock do
      !announcement.published_at && announcement.update!(fields) && audit(announcement, 'update')
    end
    updated ? redirect_to(announcement) : render(plain: 'Already published', status: 409)
  end

  private def fields = params.require(:announcement).permit(:title, :publish_at)
end

class NotificationsController < ApplicationController
  def index = @notifications = page(current_user.notifications.includes(:proposal))
end
