# Runs Ollama, and reports its GPU and its models: in a file for Prometheus, and in the log for `hybrid status`.

metric=__METRIC_FILE__
rm -f /tmp/log "$metric"*
mkfifo /tmp/log
# At its start, Ollama deletes the files of unfinished downloads, also those of a running Job.
[ -z "$(find "$OLLAMA_MODELS/blobs" -mtime -1 2>/dev/null)" ] || export OLLAMA_NOPRUNE=1
ollama serve 2>/tmp/log &
server=$!
trap 'kill "$server"; wait "$server"; exit' TERM

# Ollama searches for a GPU only at its start, and only its log has the result.
while IFS= read -r line; do
  printf '%s\n' "$line" >&2
  case $line in
    *'msg="inference compute"'*library=cpu*) echo 'inference_gpu_found 0' | tee "$metric.0" >"$metric" ;;
    *'msg="inference compute"'*) echo 'inference_gpu_found 1' | tee "$metric.1" >"$metric" ;;
  esac
done </tmp/log &
while sleep 1; do
  list=$(ollama list 2>/dev/null) || continue
  echo "hybrid: $(cat "$metric" 2>/dev/null) models $(echo "$list" | sed '1d; s/ .*//' | tr '\n' ' ')"
  sleep 15
done &
# The pause lets the last lines reach the log.
wait "$server" || { code=$?; sleep 1; exit "$code"; }
