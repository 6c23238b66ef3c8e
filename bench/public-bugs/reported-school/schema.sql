create table if not exists staff (id serial primary key, email varchar(190) not null unique, password_hash char(64) not null);
create table if not exists courses (id serial primary key, title varchar(190) not null, semester varchar(20) not null, fee_cents int not null);
create table if not exists students (
  id serial primary key, name varchar(190) not null, email varchar(190) not null unique, last_comment_at datetime
);
create table if not exists enrollments (
  id serial primary key, student_id bigint unsigned not null, course_id bigint unsigned not null,
  status varchar(20) not null default 'unpaid', created_at datetime not null default now(), unique (student_id, course_id),
  foreign key (student_id) references students (id), foreign key (course_id) references courses (id)
);
create table if not exists webhook_events (
  id serial primary key, event_id varchar(190) not null unique, has_error bool not null, created_at datetime not null default now()
);
create table if not exists comments (
  id serial primary key, student_id bigint unsigned not null, staff_id bigint unsigned not null, text text not null,
  created_at datetime not null default now(), foreign key (student_id) references students (id)
);
create table if not exists imports (
  id serial primary key, title varchar(190) not null, scores json not null, status varchar(20) not null default 'pending'
);
create table if not exists grades (
  id serial primary key, import_id bigint unsigned not null, student_id bigint unsigned not null, score int not null,
  foreign key (import_id) references imports (id), foreign key (student_id) references students (id)
);
insert ignore into courses values (1, 'Algebra', 'Autumn', 12000), (2, 'Biology', 'Autumn', 15000), (3, 'Chemistry', 'Spring', 15000)
