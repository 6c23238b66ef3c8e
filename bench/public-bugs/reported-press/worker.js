// Renders exports and, with V=new, sends welcome mails.
const { db, every, isFixed } = require('../web.js');
const { call, update } = require('../reported-shop/accounts.js');
const { welcome } = require('./mail.js');

void every(1000, async () => {
  for (const { id, post_id, paper } of await db('exports').where({ status: 'pending' }).orderBy('id')) {
    const post = await db('posts').where({ id: post_id }).first('slug', 'title', 'text');
    const { file } = await call('POST', `${process.env.PROVIDER_URL}/pdf`, { ...post, paper });
    await update(db, 'exports', { id, status: 'pending' }, { status: 'completed', file });
  }
});

if (isFixed)
  void every(1000, async () => {
    for (const { id, email } of await db('members').where({ welcomed: false })) {
      await welcome(email);
      await update(db, 'members', { id }, { welcomed: true });
    }
  });
