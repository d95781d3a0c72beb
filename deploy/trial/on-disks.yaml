# Over compose.yaml: where earlier releases kept the files and the backup.
services:
  node-1: &node
    environment: {HOLDFAST_MEDIA_STORE: dir, HOLDFAST_BACKUP_TO: "file:///var/backups/holdfast"}
  node-2: *node
  node-3: *node
