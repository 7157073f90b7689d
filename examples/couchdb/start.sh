set -e
etc=/opt/lib/couchdb/etc
cat > $etc/local.d/docker.ini <<END
[couchdb]
database_dir = /data
view_index_dir = /data
[chttpd]
bind_address = 0.0.0.0
[chttpd_auth]
secret = $COUCHDB_SECRET
[admins]
$COUCHDB_USER = $COUCHDB_PASSWORD
[log]
level = warning
END
sed -i -e "s/^-name .*/-name couchdb@$NODENAME/" -e '/^-kernel inet_dist_use_interface/d' $etc/vm.args
mkdir -p /data
exec /opt/lib/couchdb/bin/couchdb
