"""Creates ConfigMaps for standby.sh, and prints a row with the longest pause and the writes that the store lacks.

Usage: configmaps.py API_PORT TOKEN NAME SECONDS STORE_PORT
"""
import http.client
import itertools
import json
import ssl
import sys
import time
from concurrent.futures import ThreadPoolExecutor

PATH = "/api/v1/namespaces/default/configmaps"
CLIENTS = 4
api_port, token, name, seconds, store_port = sys.argv[1:]
headers = {"Authorization": "Bearer " + token, "Content-Type": "application/json"}
end = time.monotonic() + int(seconds)
acknowledged = {}
failed = []


def connect():
    return http.client.HTTPSConnection("127.0.0.1", int(api_port), context=ssl._create_unverified_context())


def call(connection, method, path, body=None):
    connection.request(method, path, body, headers)
    response = connection.getresponse()
    return response.status, response.read()


def write(client):
    api = connect()
    for number in itertools.takewhile(lambda _: time.monotonic() < end, itertools.count()):
        key = f"{name}-{client}-{number}"
        body = json.dumps({"metadata": {"name": key}, "data": {"value": "x" * 500}})
        if call(api, "POST", PATH, body.encode())[0] == 201:
            acknowledged[key] = time.monotonic()
        else:
            failed.append(key)
        time.sleep(0.02)


with ThreadPoolExecutor(CLIENTS) as pool:
    list(pool.map(write, range(CLIENTS)))

store = http.client.HTTPConnection("127.0.0.1", int(store_port))
stored = {
    key for key in [*acknowledged, *failed] if call(store, "GET", "/keys/%2Fregistry%2Fconfigmaps%2Fdefault%2F" + key)[0] == 200
}
items = json.loads(call(connect(), "GET", PATH + "?resourceVersion=0")[1])["items"]
cached = {item["metadata"]["name"] for item in items if item["metadata"]["name"].startswith(name)}
times = sorted([*acknowledged.values(), end])
outage = max(later - earlier for earlier, later in zip(times, times[1:]))
lost = [at for key, at in acknowledged.items() if key not in stored]
span = max(lost) - min(lost) if lost else 0
cache = "equals the store" if cached == stored else f"differs in {len(cached ^ stored)} objects"
print(f"| {name} | {len(acknowledged)} | {len(failed)} | {outage:.1f} s | {len(lost)} | {span:.2f} s | {cache} |")
