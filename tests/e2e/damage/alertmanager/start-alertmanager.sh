#!/bin/sh
# One of three peers. Silences are gossiped, and saved only every 15 minutes or at a clean stop.
echo '{route: {receiver: none}, receivers: [{name: none}]}' > config.yml
exec prometheus-alertmanager --config.file=config.yml --storage.path=data --cluster.listen-address=0.0.0.0:9094 \
  --cluster.peer=n0:9094 --cluster.peer=n1:9094 --cluster.peer=n2:9094
