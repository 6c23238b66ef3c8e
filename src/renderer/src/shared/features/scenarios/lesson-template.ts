/** The initial text for "New scenario": a complete scenario with a lesson that runs without changes. */
export const LESSON_TEMPLATE = `name: A frozen worker
open: { workers: 2, datanodes: 1 }
load: { rate: 50, duration: 10s }
steps:
  - { at: 3s, fault: { kind: pause, nodes: worker-1, for: 6s } }
expect:
  detection: under 5s
  errors: under 20%
lesson:
  predict: One of two workers freezes. How does the master find out?
  choices: [Its connection closes, Its heartbeats stop, It never does]
  # The number of the right choice.
  answer: 2
  # Each placeholder names an expectation, and shows its measured value.
  result: 'Detected after {detection}; {errors} of the requests failed.'
  explain: A frozen process keeps its connections open, so only the missing heartbeats reveal it.
`;
