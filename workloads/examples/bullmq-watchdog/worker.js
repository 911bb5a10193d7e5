const { Worker } = require('bullmq')
new Worker('mail', async () => 'sent', { connection: { host: 'db' } })
  .on('error', error => console.log(error.message))
  .on('ready', () => console.log('worker is ready'))
