#!/usr/bin/python3
"""An RQ worker."""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "lib"))
import redis
import rq

rq.SimpleWorker(["default"], connection=redis.Redis("db")).work()
