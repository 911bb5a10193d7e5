// usage: app.js LIBRARY [HOST [PORT]]
// /run/ID sends a job or a message with that library, and waits up to three seconds until its consumer has it.
// Each library has its default settings and the error handlers that its documentation asks for.
'use strict';

const [library, host = 'db', port = '7000'] = process.argv.slice(2);
const address = { host, port: Number(port) };
const postgresUrl = `postgres://app@${host}:${port}/postgres`;
const log = (error) => console.log(error?.message ?? error);

// Each starts its consumer, and returns the function that sends.
const libraries = {
  async 'bee-queue'(received) {
    const queue = new (require('bee-queue'))('jobs', { redis: address }).on('error', log);
    queue.process(async (job) => received(job.data.id));
    return (id) => queue.createJob({ id }).save();
  },
  async bull(received) {
    const queue = new (require('bull'))('jobs', { redis: address }).on('error', log);
    queue.process(async (job) => received(job.data.id));
    return (id) => queue.add({ id });
  },
  async 'graphile-worker'(received) {
    const runner = await require('graphile-worker').run({ connectionString: postgresUrl, taskList: { job: ({ id }) => received(id) } });
    return (id) => runner.addJob('job', { id });
  },
  async ioredis(received) {
    const [reader, writer] = [0, 1].map(() => new (require('ioredis'))(address).on('error', log));
    await reader.on('message', (_, id) => received(id)).subscribe('jobs');
    return (id) => writer.publish('jobs', id);
  },
  async mqtt(received) {
    const client = (await require('mqtt').connectAsync(`mqtt://${host}:${port}`)).on('error', log);
    await client.on('message', (_, id) => received(`${id}`)).subscribeAsync('jobs');
    return (id) => client.publishAsync('jobs', id);
  },
  async 'pg-boss'(received) {
    const boss = new (require('pg-boss').PgBoss)(postgresUrl).on('error', log);
    await boss.start();
    await boss.createQueue('jobs');
    await boss.work('jobs', { batchSize: 100 }, async (jobs) => jobs.forEach((job) => received(job.data.id)));
    return (id) => boss.send('jobs', { id });
  },
  async postgres(received) {
    const sql = (await import('postgres')).default(postgresUrl);
    await sql.listen('jobs', received);
    return (id) => sql.notify('jobs', id);
  },
  async redis(received) {
    const [reader, writer] = [0, 1].map(() => require('redis').createClient({ socket: address }).on('error', log));
    await Promise.all([reader.connect(), writer.connect()]);
    await reader.pSubscribe('job*', received);
    return (id) => writer.publish('jobs', id);
  },
};

const waiting = new Map();
libraries[library]((id) => void waiting.get(id)?.(200)).then((send) => {
  require('node:http').createServer(async (request, response) => {
    const id = request.url.split('/')[2];
    const status = await new Promise((done) => {
      waiting.set(id, done);
      setTimeout(done, 3000, 504);
      send(id).catch(() => done(503));
    });
    waiting.delete(id);
    response.writeHead(status).end();
  }).listen(process.env.PORT ?? 8000, process.env.PORT && '127.0.0.1');
});
