# Elasticsearch as one slot of a Quorum cluster runs it. For the engine's classic builder: no here-documents, no RUN --mount, no COPY --chmod.
# BASE_IMAGE comes with its digest from base.lock.json. The pipeline adds a step after FROM that installs plugins.txt.
ARG BASE_IMAGE
FROM ${BASE_IMAGE}

ARG ELASTICSEARCH_VERSION
LABEL org.opencontainers.image.title="Quorum Elasticsearch" \
      org.opencontainers.image.description="Elasticsearch for a Quorum slot on Amazon ECS" \
      org.opencontainers.image.version=$ELASTICSEARCH_VERSION

COPY --chown=1000:0 config/ /usr/share/elasticsearch/config/
# The pipeline adds these two files to the build context.
COPY quorum-entrypoint.sh NodeLock.java /usr/local/bin/

USER 1000:0
WORKDIR /usr/share/elasticsearch
EXPOSE 9200 9300
STOPSIGNAL SIGTERM
ENTRYPOINT ["/usr/local/bin/quorum-entrypoint.sh"]
CMD ["eswrapper"]
