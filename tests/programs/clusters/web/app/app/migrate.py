"""Creates the tables."""

import pathlib

from backends import database

with database.transaction() as cursor:
    cursor.execute(pathlib.Path(__file__).with_name("schema.sql").read_text(encoding="utf-8"))
print("the schema is up to date")
