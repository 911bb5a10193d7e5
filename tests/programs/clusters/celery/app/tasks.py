"""One Celery task. As a script, this file is the test: it submits the task and waits for the result."""

from celery import Celery

app = Celery("tasks", broker="redis://redis", backend="redis://redis")


@app.task(name="add")
def add(a, b):
    return a + b


if __name__ == "__main__":
    assert add.delay(2, 3).get(timeout=10) == 5
