# Remote and recipients of the encrypted state backups. See docs/operate/backups.md#backups-of-the-state.
# cli/backups/state/settings.ts lists all keys and defaults. After `hybrid init`, the remote is the folder backups/ and the
# recipient is keys/age-identity.txt, unless you set others here.

# Where the backups are stored, besides the bucket of hybrid:backup: a remote of `rclone config` with a path, or an absolute path.
# --remote <remote> overrides it for one run. rclone stores the credentials, so add none here.
#
# remote: gdrive:hybrid-state

# age public keys. Each of their identities decrypts all backups that are created after you add the key.
# Add two keys: your own, and one whose identity is kept in a safe. `age-keygen -o identity.txt` creates an
# identity and prints its public key (age1…). Add each key in a new line below, after two spaces and a dash.
recipients:

# The newest `count` backups stay. Any other is deleted when a backup that descends from it is `days` old.
keep:
  count: 30
  days: 90
