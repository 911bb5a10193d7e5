#!/bin/sh
exec redis-server --protected-mode no --save '' --appendonly yes --appendfsync everysec --hz 10 --loglevel notice
