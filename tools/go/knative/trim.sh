# Sourced by goBuild.sh.

# Eventing's controller imports the adapter of ApiServerSource, which no drill runs. Its stores lack two methods of the
# client libraries that the other tools share.
copy_package knative.dev/eventing pkg/adapter/apiserver
{
  echo "package apiserver"
  for store in resourceDelegate controllerFilter; do
    echo "func (*$store) Bookmark(string) {}"
    echo "func (*$store) LastStoreSyncResourceVersion() string { return \"\" }"
  done
} >"$package/store.go"
