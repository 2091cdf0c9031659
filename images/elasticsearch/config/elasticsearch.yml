# What is the same on every slot. A slot's own settings (name, zone, roles, address, seed hosts, TLS) come from its task definition as
# environment variables under their dotted names. ./build.sh Plan checks this file and names any that are here too.

# path.data is not for this file: it is the slot's volume, and the task definition says where that is.
path.logs: /usr/share/elasticsearch/logs

# Copies of a shard never share a zone, and the copies of a lost zone are not crammed into the others: the zones' names
# (cluster.routing.allocation.awareness.force.zone.values) are in the task definition, because the profile decides them.
cluster.routing.allocation.awareness.attributes: zone

# A typing mistake in an index name must not delete or create something.
action.destructive_requires_name: true
