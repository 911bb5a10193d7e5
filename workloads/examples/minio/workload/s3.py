"""Sends signed S3 requests with MinIO's default credentials."""

import hashlib
import hmac
import http.client
import time


def request(address, method, path, body=None):
    now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    headers = {"host": address, "x-amz-content-sha256": "UNSIGNED-PAYLOAD", "x-amz-date": now}
    names, scope = ";".join(headers), f"{now[:8]}/us-east-1/s3/aws4_request"
    lines = [method, path, "", *(f"{name}:{value}" for name, value in headers.items()), "", names, "UNSIGNED-PAYLOAD"]
    digest = hashlib.sha256("\n".join(lines).encode()).hexdigest()
    key = b"AWS4minioadmin"
    for part in [*scope.split("/"), f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{digest}"]:
        key = hmac.digest(key, part.encode(), "sha256")
    headers["authorization"] = (
        f"AWS4-HMAC-SHA256 Credential=minioadmin/{scope}, SignedHeaders={names}, Signature={key.hex()}")
    connection = http.client.HTTPConnection(address, timeout=4)
    try:
        connection.request(method, path, body, headers)
        response = connection.getresponse()
        return response.status, response.read().decode()
    finally:
        connection.close()
