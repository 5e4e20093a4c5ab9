# Continues the example in agent/docs/programs/clients.md, which defines `client`.
from concurrent.futures import ThreadPoolExecutor

key = "jobs/python/color"
index, entry = client.kv.get(key)
assert entry is None
assert client.kv.get(key, index=index, wait="100ms") == (index, None)

waiting = ThreadPoolExecutor().submit(client.kv.get, key, index=index)
assert client.kv.put(key, "blue", cas=0, flags=42)
_, entry = waiting.result()
assert (entry["Value"], entry["Flags"]) == (b"blue", 42), entry
assert not client.kv.put(key, "red", cas=0)
assert client.kv.get("jobs/python/", keys=True)[1] == [key]

first, second = client.session.create(ttl=30), client.session.create(ttl=30)
assert client.kv.put(key, "first", acquire=first)
assert not client.kv.put(key, "second", acquire=second)
assert client.session.renew(first)["ID"] == first
assert client.kv.put(key, "", release=first)
assert client.kv.put(key, "second", acquire=second)
assert client.session.destroy(second)
assert "Session" not in client.kv.get(key)[1]

assert client.kv.delete("jobs/python/", recurse=True)
assert client.kv.get(key)[1] is None
print("passed")
