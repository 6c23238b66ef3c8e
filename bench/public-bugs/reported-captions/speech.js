// Mock speech and translation provider. Stateless; a transcription takes 2 s.
const express = require('express');

express()
  .use(express.json())
  .post('/v1/translate', ({ body }, res) => res.json({ text: `[${body.language}] ${body.text}` }))
  .post('/v1/transcribe', ({ body }, res) => setTimeout(() => res.json({ text: `Transcript of ${body.file}` }), 2000))
  .listen(8000);
