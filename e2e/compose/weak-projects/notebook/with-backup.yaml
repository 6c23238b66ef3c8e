# An override that gives the writes a file to change, so that they can be divided among copies.
services:
  store: { user: root, environment: { BACKUP: /backup/notes.json }, volumes: ['backup:/backup'] }
volumes:
  backup:
