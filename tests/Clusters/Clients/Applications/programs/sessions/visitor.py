"""Reads a site's front page, which must show the last post, and then posts. Attempts.cs describes the output."""
import base64
import http.client
import os
import sys
import time

site, posts = sys.argv[1:]
login = base64.b64encode(os.environ["LOGIN"].encode()).decode()


def request(*arguments):
    connection = http.client.HTTPConnection(site)
    connection.request(*arguments)
    with connection.getresponse() as response:
        return response.status, response.read().decode()


number, last = 0, ""
while not os.path.exists("stop"):
    number += 1
    status, page = request("GET", "/")
    if status != 200 or last not in page:
        print("read", status, flush=True)
    else:
        status, _ = request("POST", posts, f"title={number}&status=publish", {
            "Authorization": f"Basic {login}", "Content-Type": "application/x-www-form-urlencoded"})
        last = f">{number}<" if status == 201 else last
        print("ok" if status == 201 else f"post {status}", flush=True)
    time.sleep(0.1)
