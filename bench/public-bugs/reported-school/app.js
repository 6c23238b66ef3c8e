// A school office with server-rendered forms. V=old has five reported bugs, V=new their upstream fixes.
const { createHmac, scryptSync } = require('node:crypto');
const { readFileSync } = require('node:fs');
const escape = require('escape-html');
const express = require('express');
const { action, loadSession, newSession, page, validate } = require('./forms');
const { db, enqueueImport, isFixed, queue } = require('./stores');

const hash = (email, password) => scryptSync(password, email, 32).toString('hex');
const parseCsv = (text = '') =>
  text
    .trim()
    .split('\n')
    .map((line) => line.split(',').map((cell) => cell.trim()));
const onDuplicate = (message) => (error) => {
  validate(error.code !== 'ER_DUP_ENTRY', message);
  throw error;
};
const app = express();
app.get('/health', (_, response) => response.send('ok'));

// https://github.com/AI-Shipping-Labs/website/issues/285
app.post('/webhooks/payments', express.raw({ type: 'application/json' }), async (request, response) => {
  const signature = createHmac('sha256', process.env.WEBHOOK_SECRET)
    .update(request.body ?? '')
    .digest('hex');
  if (request.get('X-Signature') !== signature) return response.status(400).json({ error: 'Invalid signature' });
  const { id, type, data } = JSON.parse(request.body);
  if (type !== 'checkout.completed') return response.json({ status: 'ignored' });
  if (await db('webhook_events').where({ event_id: id }).first()) return response.json({ status: 'already_processed' });
  const record = (hasError) => db('webhook_events').insert({ event_id: id, has_error: hasError }).onConflict().ignore();
  try {
    await db('enrollments').where({ id: data.enrollment_id }).update({ status: 'paid' });
  } catch (error) {
    if (!isFixed) await record(true);
    throw error;
  }
  await record(false);
  return response.json({ status: 'ok' });
});

app.use(express.urlencoded(), loadSession);
app.get(
  '/login',
  page((form) => [form('/login', '<input name="email"><input name="password" type="password">')]),
);
app.post(
  '/login',
  action(async (request) => {
    const { email = '', password = '' } = request.body;
    const staff = await db('staff').where({ email }).first();
    validate(staff?.password_hash === hash(email, password), 'Wrong email or password.');
    request.session = newSession({ staff: staff.id });
    return ['/students', 'Signed in.'];
  }),
);

app.get(
  '/students',
  page(async (form) => [
    ...(await db('students').orderBy('id', 'desc').limit(50)).map(
      ({ id, name, email }) => `<p><a href="/students/${id}">${escape(email)}</a> ${escape(name)}</p>`,
    ),
    form('/students/bulk', '<textarea name="csv" placeholder="name,email"></textarea>'),
  ]),
);

// https://github.com/ToolJet/ToolJet/pull/5154
app.post(
  '/students/bulk',
  action(async ({ body }) => {
    const rows = parseCsv(body.csv).map(([name, email]) => ({ name, email }));
    validate(
      rows.every(({ name, email }) => name && email?.includes('@')),
      'Each line needs a name and an email.',
    );
    const taken = 'A student with one of these emails already exists.';
    validate(
      !(await db('students')
        .whereIn(
          'email',
          rows.map(({ email }) => email),
        )
        .first()),
      taken,
    );
    const insert = async (trx) => {
      for (const row of rows) await trx('students').insert(row).catch(onDuplicate(taken));
    };
    await (isFixed ? db.transaction(insert) : insert(db));
    return ['/students', `${rows.length} students added.`];
  }),
);

const enrollmentsOf = (trx, id) =>
  trx('enrollments')
    .join('courses', 'courses.id', 'course_id')
    .where({ student_id: id })
    .select('enrollments.*', 'title');
app.get(
  '/students/:id',
  page(async (form, id) => {
    const student = await db('students').where({ id }).first();
    const options = (await db('courses')).map(
      (course) => `<option value="${course.id}">${course.title} (${course.semester})</option>`,
    );
    return (
      student && [
        `<h1>${escape(student.name)}</h1>`,
        ...(await enrollmentsOf(db, id)).map((row) => `<p id="enrollment-${row.id}">${row.title}: ${row.status}</p>`),
        form(`/students/${student.id}/enrollments`, `<select name="course_id">${options.join('')}</select>`),
        ...(await db('comments').where({ student_id: id })).map(
          ({ text }) => `<blockquote>${escape(text)}</blockquote>`,
        ),
        form(`/students/${student.id}/comments`, '<textarea name="text"></textarea>'),
      ]
    );
  }),
);

// https://github.com/bytedeck/bytedeck/pull/2443
app.post(
  '/students/:id/enrollments',
  action(async ({ body, params: { id } }) => {
    validate(await db('students').where({ id }).first(), 'No such student.');
    const course = validate(
      await db('courses')
        .where({ id: body.course_id ?? 0 })
        .first(),
      'Choose a course.',
    );
    const enroll = async (trx) => {
      if (isFixed) await trx('students').where({ id }).forUpdate();
      const others = await enrollmentsOf(trx, id).whereNot({ semester: course.semester });
      validate(others.length === 0, 'The student is enrolled in another semester.');
      await trx('enrollments').insert({ student_id: id, course_id: course.id }).catch(onDuplicate('Already enrolled.'));
    };
    await (isFixed ? db.transaction(enroll) : enroll(db));
    return [`/students/${id}`, `Enrolled in ${course.title}.`];
  }),
);

// https://github.com/otwcode/otwarchive/pull/3818
const enqueueMail = (id) => queue.add('mailComment', { id });
app.post(
  '/students/:id/comments',
  action(async ({ body, params: { id }, session }) => {
    const text = validate(body.text, 'Write a comment.');
    const saved = await db.transaction(async (trx) => {
      validate(await trx('students').where({ id }).update({ last_comment_at: db.fn.now() }), 'No such student.');
      const [comment] = await trx('comments').insert({ student_id: id, staff_id: session.staff, text });
      if (!isFixed) await enqueueMail(comment);
      return comment;
    });
    if (isFixed) await enqueueMail(saved);
    return [`/students/${id}`, 'Comment posted.'];
  }),
);

app.get(
  '/imports/new',
  page((form) => [form('/imports', '<input name="title"><textarea name="csv" placeholder="email,score"></textarea>')]),
);
app.post(
  '/imports',
  action(async ({ body }) => {
    const title = validate(body.title, 'Name the exam.');
    const scores = {};
    for (const [email, score] of parseCsv(body.csv)) {
      const student = validate(await db('students').where({ email }).first(), `Unknown student: ${email}`);
      validate(/^\d{1,3}$/.test(score), `Invalid score: ${score}`);
      scores[student.id] = Number(score);
    }
    const [id] = await db('imports').insert({ title, scores: JSON.stringify(scores) });
    // The worker also enqueues pending imports periodically.
    await enqueueImport(id).catch(console.error);
    return [`/imports/${id}`, 'Import started.'];
  }),
);
app.get(
  '/imports/:id',
  page(async (_, id) => {
    const upload = await db('imports').where({ id }).first();
    const grades = await db('grades').join('students', 'students.id', 'student_id').where({ import_id: id });
    return (
      upload && [
        `<h1 id="import-${upload.id}">${escape(upload.title)}: ${upload.status}</h1>`,
        ...grades.map(({ name, score }) => `<p>${escape(name)}: ${score}</p>`),
      ]
    );
  }),
);

app.use((error, request, response, _next) => {
  console.error(`${request.method} ${request.path} failed:`, error.message);
  response.status(500).send('<h1>Server error</h1>');
});

async function start() {
  for (const statement of readFileSync(`${__dirname}/schema.sql`, 'utf8').split(';')) await db.raw(statement);
  const email = 'office@example.test';
  await db('staff')
    .insert({ email, password_hash: hash(email, 'trial') })
    .onConflict()
    .ignore();
  const server = app.listen(8000);
  process.on('SIGTERM', () => server.close(() => process.exit(0)));
}
void start();
