production:
  primary: &primary
    adapter: postgresql
    host: db
    username: app
    database: postgres
    pool: 10
    connect_timeout: 3
  replica:
    <<: *primary
    host: replica
    replica: true
