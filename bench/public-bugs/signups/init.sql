create table if not exists app.members (id char(36) primary key, profile json not null);
