ActiveRecord::Base.transaction do
  next if ActiveRecord::Base.connection.table_exists?(:users)

  ActiveRecord::Schema.define do
    owned = { null: false, foreign_key: true }
    create_table(:users) do |t|
      t.string :email, null: false, index: { unique: true }
      t.string :password_digest, null: false
      t.string :role, null: false, default: 'citizen'
      t.timestamps
    end
    create_table(:sessions) do |t|
      t.references :user, **owned
      t.string :token, null: false, index: { unique: true }
      t.timestamps
    end
    create_table(:budgets) do |t|
      t.string :slug, null: false, index: { unique: true }
      t.string :name, null: false
      t.integer :amount, null: false
      t.integer :proposals_count, null: false, default: 0
      t.timestamps
    end
    create_table(:proposals) do |t|
      t.references :budget, :user, **owned
      t.string :title, null: false
      t.integer :price, null: false
      t.integer :comments_count, :lock_version, null: false, default: 0
      t.datetime :notified_at
      t.timestamps
    end
    create_table(:comments) do |t|
      t.references :proposal, :user, **owned
      t.text :body, null: false
      t.datetime :deleted_at
      t.timestamps
    end
    create_table(:ballot_lines) do |t|
      t.references :budget, :proposal, :user, **owned
      t.index %i[user_id proposal_id], unique: true
      t.timestamps
    end
    create_table(:announcements) do |t|
      t.string :title, null: false
      t.datetime :publish_at, null: false
      t.datetime :published_at
      t.timestamps
    end
    create_table(:notifications) do |t|
      t.references :proposal, :user, **owned
      t.index %i[user_id proposal_id], unique: true
      t.timestamps
    end
    create_table(:audits) do |t|
      t.references :user, **owned
      t.references :auditable, polymorphic: true
      t.string :action, null: false
      t.timestamps
    end
  end
  User.create!(email: 'moderator@example.org', password: ENV.fetch('MODERATOR_PASSWORD'), role: 'moderator')
end
ActiveRecord::Base.clear_active_connections!
