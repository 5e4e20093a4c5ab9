// Continues the example in agent/docs/programs/clients.md, which defines `client`.
const assert = require("node:assert/strict");
const { once } = require("node:events");

async function main() {
  const key = "jobs/node/color";
  const watch = client.watch({ method: client.kv.get, options: { key } });
  assert.equal((await once(watch, "change"))[0], undefined);

  const changed = once(watch, "change");
  assert.equal(await client.kv.set({ key, value: "blue", cas: 0, flags: 42 }), true);
  const [entry] = await changed;
  watch.end();
  assert.deepEqual([entry.Value, entry.Flags], ["blue", 42]);
  assert.equal(await client.kv.set({ key, value: "red", cas: 0 }), undefined);
  assert.deepEqual(await client.kv.keys("jobs/node/"), [key]);

  const { ID: first } = await client.session.create({ ttl: "30s" });
  const { ID: second } = await client.session.create({ ttl: "30s" });
  assert.equal(await client.kv.set({ key, value: "first", acquire: first }), true);
  assert.equal(await client.kv.set({ key, value: "second", acquire: second }), undefined);
  assert.equal((await client.session.renew(first))[0].ID, first);
  assert.equal(await client.kv.set({ key, value: "", release: first }), true);
  assert.equal(await client.kv.set({ key, value: "second", acquire: second }), true);
  await client.session.destroy(second);
  assert.equal((await client.kv.get(key)).Session, undefined);

  await client.kv.del({ key: "jobs/node/", recurse: true });
  assert.equal(await client.kv.get(key), undefined);
  client.destroy();
  console.log("passed");
}

main();
