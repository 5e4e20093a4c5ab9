// Follows a RaftKV prefix or holds a lock. Node.js 18 or later; web pages can also use follow. See README.md.

const sleep = millis => new Promise(resume => setTimeout(resume, millis));
const bearer = token => (token ? { Authorization: `Bearer ${token}` } : {});

/** An error that retrying on another node cannot fix. */
export class Refused extends Error {}

// ---- Follow a prefix

/** Yields a Map from each key to its latest put event, at the start and after each change. */
export async function* follow(nodes, token, prefix) {
  const copy = new Map(), query = new URLSearchParams({ prefix, initial: true });
  for (let turn = 0; ; turn++) {
    let changes = [], reset = false; // buffered since the last bookmark
    for await (const line of lines(`${nodes[turn % nodes.length]}/watch?${query}`, token)) {
      if (line.end) break;
      if (line.reset) [changes, reset] = [[], true];
      for (const change of line.changes ?? []) changes.push(change);
      if (line.revision === undefined) continue;
      if (reset) copy.clear();
      for (const change of changes) {
        const key = (change.key_encoding ? 'base64:' : '') + change.key;
        if (change.op === 'put') copy.set(key, change);
        else copy.delete(key);
      }
      if (reset || changes.length) yield copy;
      query.set('after', line.revision);
      [changes, reset] = [[], false];
    }
    await sleep(250);
  }
}

/** Yields a stream's lines until the stream ends, fails, or is idle for 30 s. */
async function* lines(url, token) {
  const stop = new AbortController();
  const soon = promise => {
    const silence = setTimeout(() => stop.abort(), 30000);
    return promise.finally(() => clearTimeout(silence));
  };
  try {
    const answer = await soon(fetch(url, { headers: bearer(token), signal: stop.signal }));
    if ([400, 401, 403, 413].includes(answer.status)) throw new Refused(await soon(answer.text()));
    if (!answer.ok) return;
    const reader = answer.body.getReader(), decoder = new TextDecoder();
    for (let piece, rest = ''; !(piece = await soon(reader.read())).done; ) {
      const texts = (rest + decoder.decode(piece.value, { stream: true })).split('\n');
      rest = texts.pop();
      for (const text of texts) yield JSON.parse(text);
    }
  } catch (error) {
    if (error instanceof Refused) throw error;
  } finally {
    stop.abort();
  }
}

// ---- Hold a lock

export class Lock {
  fence;
  #nodes; #token; #ttlMillis; #session; #renewed; #timer; #turn = 0; #over = false;

  constructor(nodes, token, key, ttlSeconds) {
    [this.#nodes, this.#token, this.key, this.#ttlMillis] = [nodes, token, key, ttlSeconds * 1000];
  }

  /** Runs work(lock) while holding the lock, and returns its result. Call only once per Lock. */
  async hold(value, work) {
    const opened = await this.#insist('POST', `/sessions?ttl=${this.#ttlMillis}ms`, 201);
    [this.#session, this.#renewed] = [JSON.parse(opened.body).session, opened.sent];
    this.#renew().catch(() => (this.#over = true)); // SESSION_LOST
    try {
      this.fence = await this.#take(value);
      return await work(this);
    } finally {
      this.#over = true;
      clearTimeout(this.#timer);
      for (const _ of this.#nodes) { // if no node is reachable, the session expires
        const closed = await this.#call('DELETE', `/sessions?session=${this.#session}`).catch(() => null);
        if (!closed || closed.status === 204) break;
      }
    }
  }

  /** Returns how many more milliseconds the lock is guaranteed to be held, with a margin of 10% of the TTL. */
  left() {
    return this.#over ? 0 : this.#renewed + 0.9 * this.#ttlMillis - performance.now();
  }

  /** Writes only if the lock is still held. Stop on false: the lock is lost or the outcome is unknown. */
  async put(key, value) {
    const batch = JSON.stringify({
      conditions: [{ key: this.key, revision: this.fence }],
      operations: [{ op: 'put', key, value }],
    });
    for (let left; (left = this.left()) > 0; ) {
      const { status } = await this.#call('POST', '/batch', batch, { 'Content-Type': 'application/json' }, left);
      if (status === 200) return true;
      // Only 429 and 503 are safe to retry. Otherwise, this write could be applied after later writes.
      if (status !== 429 && status !== 503) this.#over = true;
    }
    return false;
  }

  async #take(value) {
    const path = `/keys/${encodeURIComponent(this.key)}`;
    const waitMillis = Math.min(this.#ttlMillis, 25000); // proxies time out longer requests
    for (;;) {
      let answer = await this.#call('PUT', `${path}?session=${this.#session}&wait=${waitMillis}ms`, value,
        { 'If-None-Match': '*' }, waitMillis);
      // An attempt whose response was lost may have acquired the lock.
      if (answer.status !== 201) answer = await this.#insist('GET', path, 200, 404);
      if (answer.status === 201 || answer.headers.get('X-Raftkv-Session') === this.#session) {
        return Number(answer.headers.get('ETag').replaceAll('"', ''));
      }
    }
  }

  async #renew() {
    while (!this.#over) {
      const due = this.#renewed + this.#ttlMillis / 3 - performance.now();
      await new Promise(resume => (this.#timer = setTimeout(resume, Math.max(due, 0))));
      const answer = await this.#call('PUT', `/sessions?session=${this.#session}`);
      if (answer.status === 200 && (!this.fence || (await this.#stillHeld()))) this.#renewed = answer.sent;
    }
  }

  /** Checks the lock's key, which can be deleted, overwritten or lost in a restore while the session is valid. */
  async #stillHeld() {
    const { status, headers } = await this.#call('GET', `/keys/${encodeURIComponent(this.key)}`);
    if (status === 404 || (status === 200 && headers.get('ETag') !== `"${this.fence}"`)) throw new Refused('the lock was lost');
    return status === 200;
  }

  async #insist(method, path, ...wanted) {
    for (;;) {
      const answer = await this.#call(method, path);
      if (wanted.includes(answer.status)) return answer;
    }
  }

  /** Sends one request, and switches nodes if this node is unavailable. Status 0 means no response. */
  async #call(method, path, body, headers = {}, waitMillis = 0) {
    const turn = this.#turn, sent = performance.now();
    const signal = AbortSignal.timeout(Math.ceil(waitMillis + this.#ttlMillis / 5));
    const answer = await fetch(this.#nodes[turn] + path, { method, body, headers: { ...headers, ...bearer(this.#token) }, signal })
      .then(async got => ({ status: got.status, headers: got.headers, body: await got.text(), sent }))
      .catch(() => ({ status: 0 }));
    const { status } = answer;
    if (status === 0 || status === 429 || (status >= 500 && status !== 501)) {
      this.#turn = (turn + 1) % this.#nodes.length;
      await sleep(100);
    } else if (status >= 300 && status !== 412 && !(method === 'GET' && status === 404)) {
      throw new Refused(answer.body);
    }
    return answer;
  }
}

// ---- Command-line demo

/** Simulates work until Enter is pressed. */
async function work(lock) {
  let enter = false, first = Date.now(), last = first;
  process.stdin.once('readable', () => (enter = true));
  if (await lock.put(`${lock.key}/state`, `begun by ${lock.fence}`)) console.log(`holding ${lock.fence}`);
  while (!enter && lock.left() > 100) { // do not start a step that might outlast the lock
    last = Date.now();
    await sleep(100);
  }
  const done = enter && (await lock.put(`${lock.key}/state`, `finished by ${lock.fence}`));
  console.log(`${done ? 'done' : 'lost'} after steps from ${first} to ${last}`);
  return done;
}

async function main(nodes, token, [command, ...rest]) {
  if (command === 'follow' && rest.length === 1) {
    for await (const copy of follow(nodes, token, rest[0])) {
      console.log(JSON.stringify(Object.fromEntries([...copy].map(([key, put]) => [key, put.value ?? null]))));
    }
  } else if (command === 'lock' && rest.length === 2) {
    return new Lock(nodes, token, rest[0], Number(rest[1])).hold('javascript', work);
  }
  console.error('usage: raftkv.mjs follow PREFIX | lock KEY TTL_SECONDS');
  return false;
}

if (globalThis.process?.argv?.[1]?.endsWith('raftkv.mjs')) {
  main((process.env.KV_NODES ?? 'http://127.0.0.1:8080').split(','), process.env.KV_TOKEN, process.argv.slice(2))
    .then(done => process.exit(done ? 0 : 1));
}
