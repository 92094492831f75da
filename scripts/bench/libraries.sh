# The options and the setup that the comparisons of client libraries share; to be sourced.
# Needs: here, name, usage, and the defaults of reps and clients.
home=$(cd "$here/../.." && pwd)
results='' parameters=() jvm_options=()
while [ $# -gt 0 ]; do
  case $1 in
  --help | -h) usage; exit 0 ;;
  --reps | --clients | --heap | --jvm | --results)
    [ $# -ge 2 ] || { echo "$1 needs a value" >&2; exit 2; }
    case $1 in
    --reps) reps=$2 ;; --clients) clients=$2 ;; --heap) export BENCH_HEAP=$2 ;; --jvm) jvm_options+=("$2") ;; --results) results=$2 ;;
    esac
    shift 2 ;;
  *=*) parameters+=("$1"); shift ;;
  *) echo "unknown option $1" >&2; usage >&2; exit 2 ;;
  esac
done
[ -d /proc/self ] || { echo "CPU is read from /proc, which this system does not have" >&2; exit 1; }

export BENCH_STATE=${BENCH_STATE:-$home/target/bench} BENCH_NODES=1
work=$BENCH_STATE/$name
mkdir -p "$BENCH_STATE/results" "$work"
results=${results:-$BENCH_STATE/results/$name-$(date +%Y%m%d-%H%M%S).jsonl}
case $results in /*) ;; *) results=$PWD/$results ;; esac
heap=${BENCH_HEAP:-1g}
java=("${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xms"$heap" -Xmx"$heap" -XX:+UseParallelGC -XX:-UsePerfData "${jvm_options[@]}")
ours=${BENCH_RITSEM_HOME:-$home}/target/ritsem.jar:${BENCH_RITSEM_HOME:-$home}/target/lib/*
IFS=, read -ra names <<< "$clients"
node() { "$here/ritsem/control" "$1"; }

# class_path POM: prints the jars of the other library.
class_path() {
  if [ ! -s "$work/classpath" ] || [ "$1" -nt "$work/classpath" ]; then
    mvn -q -B -f "$1" dependency:build-classpath -Dmdep.outputFile="$work/classpath" >&2 || return
  fi
  cat "$work/classpath"
}

node install
"$here/run" build

# The load generator without its Kafka client, because each library brings its own.
kit=$BENCH_STATE/kit/bench.jar$(printf ':%s' "$BENCH_STATE"/kit/libs/jackson-*.jar)

trap 'exit 130' INT TERM
