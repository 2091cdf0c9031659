COPY --chown=1000:0 kibana.yml /usr/share/kibana/config/
COPY quorum-kibana.sh /usr/local/bin/
ENTRYPOINT ["/usr/local/bin/quorum-kibana.sh"]
CMD ["/usr/local/bin/kibana-docker"]
