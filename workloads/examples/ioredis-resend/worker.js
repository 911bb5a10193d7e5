const Redis = require('ioredis')
const db = new Redis({ host: 'db', maxRetriesPerRequest: null })
for (const event of ['connect', 'ready', 'close', 'error']) db.on(event, error => console.log('redis', event, error?.message ?? ''))

async function work() {
  for (;;) {
    try {
      const job = await db.blpop('jobs', 5)
      if (job) await db.set('done:' + job[1], 1)
    } catch (error) {
      console.log(error.message)
    }
  }
}
work();
