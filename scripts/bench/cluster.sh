# What the control scripts of all brokers have in common; to be sourced. Needs: state, port, start_node N.
count=${BENCH_NODES:-1}
heap=${BENCH_HEAP:-1g}
# What delays the traffic between the nodes: nothing, "relay", or "namespaces".
distance=${BENCH_DISTANCE:-}

nodes() { seq 1 "$count"; }
# The first three nodes are the voters.
voter_ids() { seq 1 $((count < 3 ? count : 3)); }
# With BENCH_RACKS, the nodes are dealt out to so many racks.
rack_settings() { [ -z "${BENCH_RACKS:-}" ] || echo "broker.rack=rack-$(($1 % BENCH_RACKS))"; }
pidfile() { echo "$state/node-$1.pid"; }
data_of() { echo "$state/data/$1"; }
# A process that has ended stays in the table until its parent asks, which takes some systems a second.
alive() {
  local pid stat
  read -r pid 2> /dev/null < "$(pidfile "$1")" && read -r stat 2> /dev/null < "/proc/$pid/stat" && [[ ${stat##*) } != Z* ]]
}

wipe() {
  rm -rf "$state/data" "$state/logs"
  mkdir -p "$state/data" "$state/logs"
}

# listed COMMAND [IDS]: the output of the command for each node, or for those that IDS prints, with commas.
listed() {
  local list='' n
  for n in $(${2:-nodes}); do list=$list,$("$1" "$n"); done
  echo "${list#,}"
}
# Where clients and other nodes find node N. The script "namespaces" creates these addresses.
host() { if [ "$distance" = namespaces ]; then echo "198.18.$1.2"; else echo 127.0.0.1; fi; }
peer_host() { if [ "$distance" = namespaces ]; then echo "198.19.0.$1"; else echo 127.0.0.1; fi; }
address() { echo "$(host "$1"):$((port + $1 - 1))"; }
tls_address() { echo "$(host "$1"):$((port + 50 + $1))"; }
relayed_ports() { echo "$((port + 400 + $1)):$((port + 300 + $1))"; }

# The listeners of node N, and with "advertised" the addresses under which others reach them.
listeners() {
  local list peer_port=$((port + 300 + $1))
  list=PLAINTEXT://$(address "$1")
  [ "$distance${2:-}" != relayadvertised ] || peer_port=$((port + 400 + $1))
  [ -z "${BENCH_TLS:-}" ] || list+=,SSL://$(tls_address "$1")
  [ -z "$distance" ] || list+=,BROKER://$(peer_host "$1"):$peer_port
  echo "$list"
}
inter_broker_listener() { if [ -n "$distance" ]; then echo BROKER; else echo PLAINTEXT; fi; }

# launch N COMMAND…: starts the process of node N.
launch() {
  local n=$1 machine=()
  shift
  [ "$distance" != namespaces ] || machine=(ip netns exec "ritsem-bench-$n")
  # An equal share of one machine would leave the voters of a large cluster a few percent of a core. Linux may weigh sessions, not processes.
  # shellcheck disable=SC2016
  [ "$n" -le 3 ] || machine+=(nice -n 4 sh -c '{ echo 4 > /proc/self/autogroup; } 2> /dev/null; exec "$@"' sh)
  setsid "${machine[@]}" "$@" >> "$state/logs/out-$n.log" 2>&1 < /dev/null 9>&- &
  echo $! > "$(pidfile "$n")"
}

# Settings of a TLS listener, one a line; none without BENCH_TLS, the key store.
tls_settings() {
  [ -n "${BENCH_TLS:-}" ] || return 0
  printf '%s\n' ssl.keystore.type=PKCS12 "ssl.keystore.location=$BENCH_TLS" ssl.keystore.password=changeit
}

# Settings of tiered storage; none without BENCH_TIER, which is the class path of the plugin, or "own" for Ritsem's own storage.
tier_settings() {
  [ -n "${BENCH_TIER:-}" ] || return 0
  mkdir -p "$state/data/tier"
  printf '%s\n' remote.log.storage.system.enable=true remote.log.manager.task.interval.ms=1000 log.retention.check.interval.ms=1000 \
    "rlmm.config.remote.log.metadata.topic.replication.factor=$((count < 3 ? count : 3))"
  if [ "$BENCH_TIER" = own ] && [ -n "${BENCH_S3:-}" ]; then
    s3_settings ''
  elif [ "$BENCH_TIER" = own ]; then
    echo "ritsem.tier=$state/data/tier"
  elif [ -n "${BENCH_S3:-}" ]; then
    printf '%s\n' remote.log.storage.manager.class.name=dev.ritsem.broker.tier.storage.SegmentStorage remote.log.metadata.manager.listener.name=PLAINTEXT
    s3_settings rsm.config.
  else
    printf '%s\n' remote.log.storage.manager.class.name=io.aiven.kafka.tieredstorage.RemoteStorageManager \
      remote.log.metadata.manager.listener.name=PLAINTEXT rsm.config.chunk.size=4194304 \
      rsm.config.storage.backend.class=io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage "rsm.config.storage.root=$state/data/tier"
  fi
}

# s3_settings PREFIX: for the bucket at BENCH_S3, which is http://HOST:PORT/BUCKET.
s3_settings() {
  printf "$1%s\n" "ritsem.tier=s3://${BENCH_S3##*/}/bench" "ritsem.tier.s3.endpoint=${BENCH_S3%/*}" ritsem.tier.s3.region=us-east-1
}

# start | stop | kill [N], pid, bootstrap, bootstrap-tls, relays, http
common() {
  local n wanted=${2:-$(nodes)}
  case $1 in
  start) for n in $wanted; do start_node "$n"; done ;;
  stop)
    for n in $wanted; do if alive "$n"; then kill -TERM "$(cat "$(pidfile "$n")")"; fi; done
    for n in $wanted; do
      for ((i = 0; i < 1200; i++)); do alive "$n" || break; sleep 0.05; done
      if alive "$n"; then kill -KILL "$(cat "$(pidfile "$n")")"; fi
      rm -f "$(pidfile "$n")"
    done ;;
  kill)
    for n in $wanted; do
      if alive "$n"; then kill -KILL "$(cat "$(pidfile "$n")")"; fi
      rm -f "$(pidfile "$n")"
    done ;;
  pid) listed pidfile ;;
  bootstrap) listed address ;;
  bootstrap-tls) listed tls_address ;;
  relays) listed relayed_ports ;;
  http) ;; # the addresses of the nodes' HTTP servers, if they have some
  *) echo "unknown command $1" >&2; exit 2 ;;
  esac
}
