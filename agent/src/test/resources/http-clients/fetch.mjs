// Sends the requests of ScriptClient with fetch.
import { createInterface } from 'node:readline';

for await (const line of createInterface({ input: process.stdin })) {
  const [method, url, body, header, value] = line.split(' ');
  try {
    const response = await fetch(url, { method, body: body === '-' ? undefined : body, headers: { [header]: value } });
    for await (const bytes of response.body ?? []) process.stdout.write(bytes);
    console.log(`\nstatus ${response.status}`);
  } catch {
    console.log('\nstatus 0');
  }
}
