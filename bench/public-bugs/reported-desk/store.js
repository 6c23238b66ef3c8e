const { MongoClient } = require('mongodb');

const client = new MongoClient(process.env.DATABASE_URL);
const collection = (name) => client.db().collection(name);
const transaction = (work) => client.withSession((session) => session.withTransaction(() => work({ session })));

module.exports = { client, collection, transaction, isFixed: process.env.V === 'new' };
