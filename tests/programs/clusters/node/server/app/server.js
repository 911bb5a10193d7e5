// Orders by HTTP: POST /ID keeps one in the database, GET / lists all.
const http = require('node:http');
const net = require('node:net');

// Asks Redis one thing. The answer's lines, without their lengths.
const ask = (...words) => new Promise((resolve, reject) => {
  const connection = net.connect(6379, process.env.DATABASE);
  let text = '';
  connection.setTimeout(3000, () => connection.destroy(new Error('no answer')));
  connection.on('error', reject);
  connection.on('close', () => reject(new Error('closed')));
  connection.on('data', (data) => {
    text += data;
    const lines = text.split('\r\n');
    const count = text[0] === '*' ? 1 + 2 * Number(lines[0].slice(1)) : 1;
    if (lines.length <= count) return;
    connection.destroy();
    if (text[0] === '-') reject(new Error(lines[0]));
    else resolve(lines.slice(0, count).filter((line) => line[0] !== '*' && line[0] !== '$'));
  });
  connection.write(`${words.join(' ')}\r\n`);
});

const answer = async (request) => {
  if (request.method === 'POST') return ask('SADD', 'orders', request.url.slice(1));
  return ask('SMEMBERS', 'orders');
};

http.createServer((request, response) => {
  answer(request).then((lines) => response.end(`${lines.join('\n')}\n`), (error) => {
    console.error(error.message);
    response.writeHead(503).end();
  });
}).listen(3000);
