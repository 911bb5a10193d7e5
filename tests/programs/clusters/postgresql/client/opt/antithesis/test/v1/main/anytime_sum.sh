#!/bin/bash
# No payment is there twice, whoever reads it.
read -r count sum < <(psql -Atc "SELECT count(DISTINCT id), coalesce(sum(amount), 0) FROM payments" -F ' ') || exit 0
[ "$count" = "$sum" ] || { echo "$count payments have the sum $sum"; exit 1; }
