# DB=mysql JDBC_URL='jdbc:mariadb://db/app?user=app&password=trial&allowPublicKeyRetrieval=true' runs it on MySQL.
name: jdbc-transactions-${V}
services:
  db: { extends: { file: ../common.yaml, service: '${DB:-db}' }, volumes: [/tmp] }
  redis: { extends: { file: ../common.yaml, service: redis }, volumes: [/tmp] }
  worker: &java
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: server }
    entrypoint: [java, /cases/jdbc-transactions/Shop.java]
    command: [worker]
    init: true
    volumes: ['/etc/java-17-openjdk:/etc/java-17-openjdk:ro']
    environment:
      V: ${V}
      CLASSPATH: /usr/share/java/postgresql.jar:/usr/share/java/mariadb-java-client.jar
      JDBC_URL: ${JDBC_URL:-jdbc:postgresql://db/postgres?user=app}
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy }, redis: { condition: service_started } }
  api:
    <<: *java
    command: []
    ports: ['127.0.0.1:24140:8000']
