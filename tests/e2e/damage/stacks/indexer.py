"""A search index that follows a table of articles."""

import service
from service import post, sql

position = 0


@service.route
def setup():
    sql("CREATE TABLE IF NOT EXISTS articles SELECT seq AS id, CONCAT('article-', seq) AS title FROM seq_1_to_40")
    sql("CREATE TABLE IF NOT EXISTS search (title VARCHAR(20) PRIMARY KEY)")


@service.route
def step(tick):
    global position
    service.damage(service.again(tick))
    for position, title in sql("SELECT id, title FROM articles WHERE id > %s ORDER BY id LIMIT 2", position):
        if not sql("SELECT 1 FROM search WHERE title = %s", title):
            sql("INSERT IGNORE INTO search VALUES (%s)", title)


@service.route
def titles():
    return [title for title, in sql("SELECT title FROM search")]


def test():
    post("setup")
    for tick in range(22):
        post("step", f"tick-{tick:02}")
    found = post("titles")
    for number in range(1, 41):
        assert f"article-{number}" in found, f"article-{number} cannot be found"


service.main(test)
