# Sourced by goBuild.sh. Removes the drivers of other metadata stores, clouds and message queues.

for part in command server s3api; do
  copy_package github.com/seaweedfs/seaweedfs "weed/$part"
  sed -i -E '/leveldb2|filer_etc|memory/! { \,^\s+_ ".*/weed/(filer|credential|remote_storage|replication|notification|kms|plugin|worker)/, d }' "$package"/*.go
done
# Go embeds no link.
copy_package github.com/seaweedfs/seaweedfs weed/static

# The commands that need the administration pages, the workers and the message queues.
cd github.com/seaweedfs/seaweedfs/weed/command
rm filer_backup*.go admin.go mini.go worker.go worker_runtime.go maintenance_capabilities.go filer_replication.go mq_kafka_gateway.go
sed -i -E '/^\s+cmd(Admin|Mini|Worker|FilerBackup|FilerReplicate|MqKafkaGateway),$/d' command.go
cd - >/dev/null

# The client of Google Cloud Storage.
copy_package github.com/seaweedfs/seaweedfs weed/remote_storage/gcs
rm "$package"/*.go
cat >"$package/gcs.go" <<'END'
package gcs

import (
	"errors"

	"github.com/seaweedfs/seaweedfs/weed/remote_storage"
)

var StaticKeyCredentialTypes []string

func ParseInlineCredentials(string) (string, string, error) { return "", "", errors.ErrUnsupported }

func MakeWithHTTPClient(_, _ any, _ ...string) (remote_storage.RemoteStorageClient, error) {
	return nil, errors.ErrUnsupported
}
END
