import { createServer } from 'node:http';
import { Redis } from 'ioredis';
import { MongoClient } from 'mongodb';
import mysql from 'mysql2/promise';
import pg from 'pg';

const ignore = () => undefined;
const postgres = new pg.Pool({ connectionString: 'postgres://counters@postgres/postgres' }).on('error', ignore);
const mysqlPool = mysql.createPool({ uri: 'mysql://counters:test@mysql/counters', allowPublicKeyRetrieval: true });
const documents = new MongoClient('mongodb://mongodb/counters').db().collection('counters');
const redis = new Redis('redis://redis').on('error', ignore);

/** `query` resolves to the rows. */
async function inSql(query) {
  await query('create table if not exists counters (name varchar(10) primary key, total int)');
  if ((await query('select name from counters')).length === 0)
    await query("insert into counters values ('racy', 100), ('atomic', 100)");
  return {
    read: async () => (await query("select total from counters where name = 'racy'"))[0].total,
    write: (total) => query(`update counters set total = ${total} where name = 'racy'`),
    add: () => query("update counters set total = total + 1 where name = 'atomic'"),
  };
}

for (const _id of ['racy', 'atomic']) {
  await documents.updateOne({ _id }, { $setOnInsert: { total: 100 } }, { upsert: true });
  await redis.setnx(_id, 100);
}

const counters = {
  postgres: await inSql(async (text) => (await postgres.query(text)).rows),
  mysql: await inSql(async (text) => (await mysqlPool.query(text))[0]),
  mongodb: {
    read: async () => (await documents.findOne({ _id: 'racy' })).total,
    write: (total) => documents.updateOne({ _id: 'racy' }, { $set: { total } }),
    add: () => documents.updateOne({ _id: 'atomic' }, { $inc: { total: 1 } }),
  },
  redis: {
    read: async () => Number(await redis.get('racy')),
    write: (total) => redis.set('racy', total),
    add: () => redis.incr('atomic'),
  },
};

createServer(async (request, response) => {
  const [, store, design] = request.url.split('/');
  const counter = counters[store];
  try {
    if (request.method === 'POST' && design === 'racy') await counter.write((await counter.read()) + 1);
    if (request.method === 'POST' && design === 'atomic') await counter.add();
    response.setHeader('content-type', 'application/json').end('{}');
  } catch (error) {
    console.error(error);
    response.writeHead(500).end();
  }
}).listen(8000);
