create table users (
  id bigserial primary key,
  email text not null unique,
  password_digest text not null,
  token text not null unique,
  exporting boolean not null default false,
  export jsonb
);
create table boards (
  id bigserial primary key,
  name text not null unique,
  budget integer not null,
  follows_count integer not null default 0,
  created_at timestamp not null
);
create table memberships (
  id bigserial primary key,
  board_id bigint not null references boards,
  user_id bigint not null references users,
  role text not null,
  unique (board_id, user_id)
);
create table cards (
  id bigserial primary key,
  board_id bigint not null references boards,
  title text not null,
  cost integer not null,
  position integer not null,
  created_at timestamp not null,
  unique (board_id, title)
);
create table votes (
  id bigserial primary key,
  card_id bigint not null references cards,
  user_id bigint not null references users,
  unique (card_id, user_id)
);
create table follows (
  id bigserial primary key,
  board_id bigint not null references boards,
  user_id bigint not null references users,
  unique (board_id, user_id)
);
create table export_jobs (id bigserial primary key, user_id bigint not null references users);
