ARG BASE=node:24-slim
FROM ${BASE}
COPY gazette.mjs /srv/gazette/
ENTRYPOINT ["/usr/local/bin/node", "/srv/gazette/gazette.mjs"]
