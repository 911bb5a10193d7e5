#!/bin/sh
# Starts one of the servers of real_clients.py. usage: start-server.sh postgresql|mysql|redis|http
case $1 in
  postgresql)
    [ "$(id -u)" -ne 0 ] || exec unshare --map-user=1000 --map-group=1000 "$0" "$1"
    PATH=$(echo /usr/lib/postgresql/*/bin):$PATH
    initdb -D data -U postgres -A trust -E UTF8 --no-sync --wal-segsize=1 >&2 || exit
    echo 'host all all all trust' >> data/pg_hba.conf
    exec postgres -D data -h 0.0.0.0 -k /tmp -c shared_buffers=8MB -c timezone=UTC -c log_statement=all ;;
  mysql)
    mkdir -p shop
    touch general.log
    tail -f -s 0.1 general.log >&2 &
    exec /usr/sbin/mariadbd --no-defaults --datadir="$PWD" --socket="$PWD/socket" --user="$(id -un)" --skip-grant-tables \
      --skip-innodb --default-storage-engine=MyISAM --general-log --general-log-file=general.log ;;
  redis) exec redis-server --protected-mode no --enable-debug-command yes ;;
  http)
    mkdir cgi-bin
    printf '#!/bin/sh\necho "Content-Type: text/plain"; echo; echo "from a script"\n' > cgi-bin/script
    chmod +x cgi-bin/script
    busybox httpd -p 8001
    "${0%/*}/real_clients.py" serve-grpc &
    exec node "${0%/*}/web_servers.js" ;;
esac
