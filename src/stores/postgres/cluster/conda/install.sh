# Unpacks the conda packages into /opt, and creates the empty database that new nodes copy.
set -e
cd /packages
for package in *-*; do
  grep -F "$package" checksums.txt | sha256sum --check --quiet
  case $package in
    *.conda) bsdtar -xOf "$package" 'pkg-*' | bsdtar -xf - -C /opt ;;
    *) bsdtar -xf "$package" -C /opt ;;
  esac
done

# The server looks for time zones under the prefix in which it was built.
zones=$(grep -aoE '/[[:alnum:]_/.-]+/share/zoneinfo' /opt/bin/postgres | head -n 1)
if [ -n "$zones" ] && [ ! -e "$zones" ]; then
  mkdir -p "$(dirname "$zones")"
  ln -s /usr/share/zoneinfo "$zones"
fi

# psql 10 and 11 are linked with readline 7, whose functions readline 8 still has.
ln -s /usr/lib/x86_64-linux-gnu/libreadline.so.8 /opt/lib/libreadline.so.7
psql --version

runuser -u postgres -- initdb --pgdata=/var/lib/postgresql/empty --auth=trust --encoding=UTF8 --locale=C.UTF-8 --no-sync
printf 'host %s all all trust\n' all replication >> /var/lib/postgresql/empty/pg_hba.conf
