import { expect, test } from 'vitest';
import { plainLines, errorLine, unsetVariables, yamlSyntaxError } from './tool-output.ts';

test.each([
  [
    'a file that is not YAML, with its line',
    'yaml.parser.ParserError: while parsing a block mapping\n  in "./docker-compose.yml", line 2, column 3\nexpected <block end>, but found \'-\'\n  in "./docker-compose.yml", line 4, column 4\n',
    "docker-compose.yml, line 4: expected <block end>, but found '-'",
  ],
  [
    'the same, by the newer tool',
    'yaml: line 4: did not find expected key\n',
    'yaml: line 4: did not find expected key',
  ],
  [
    'an option that does not exist',
    "The Compose file './docker-compose.yml' is invalid because:\nUnsupported config option for services.web: 'prots'\n",
    "The Compose file './docker-compose.yml' is invalid because: Unsupported config option for services.web: 'prots'",
  ],
  [
    'a build that fails',
    "Step 2/2 : RUN python -c 'import x'\nTraceback (most recent call last):\nModuleNotFoundError: No module named 'x'\nThe command '/bin/sh -c …' returned a non-zero code: 1\nService 'web' failed to build : Build failed\n",
    "ModuleNotFoundError: No module named 'x'",
  ],
  [
    'a build that tried several times',
    'time="2026" level=warning msg="X is not set: invalid"\nWARNING: Retrying after connection broken by NewConnectionError\nERROR: Could not find a version that satisfies the requirement flask\n',
    'Could not find a version that satisfies the requirement flask',
  ],
  [
    'a program that is missing',
    'Creating bad_web_1 ... error\nERROR: for bad_web_1  Cannot start service web: exec: "nosuch": executable file not found in $PATH\nEncountered errors while bringing up the project.\n',
    'bad_web_1: Cannot start service web: exec: "nosuch": executable file not found in $PATH',
  ],
  [
    'images that cannot be pulled',
    ' a Error Cannot connect to the Docker daemon\n b Error no such host\nError response from daemon: no such host\n',
    'the image of b cannot be pulled: no such host',
  ],
  [
    'an image that Compose 5 cannot pull',
    ' Image nosuch:1 Pulling \n Image nosuch:1 Error pull access denied\nError response from daemon: pull access denied\n',
    'the image nosuch:1 cannot be pulled: pull access denied',
  ],
  [
    'a build of BuildKit',
    '#14 DONE 1.5s\n#15 ERROR: "/install" not found: not found\nfailed to solve: failed to compute cache key\n',
    '"/install" not found: not found',
  ],
  [
    'a command that fails in a build of BuildKit',
    '#13 [web 3/3] RUN echo error; python3 app.py\n#13 3.301 Traceback (most recent call last):\n#9 3.3 Error: of another\n#13 3.370 ModuleNotFoundError: No module named \'x\'\n#13 ERROR: process "/bin/sh -c …" did not complete successfully: exit code: 1\n------\ntarget web: failed to solve: process "/bin/sh -c …" did not complete successfully: exit code: 1\n',
    "ModuleNotFoundError: No module named 'x'",
  ],
  [
    'a command that fails silently in a BuildKit build',
    '#5 ERROR: process "/bin/sh -c false" did not complete successfully: exit code: 1\ntarget web: failed to solve: process "/bin/sh -c false" did not complete successfully: exit code: 1\n',
    'process "/bin/sh -c false" did not complete successfully: exit code: 1',
  ],
  [
    'a program that is missing, by the newer tool',
    ' Container bad-web-1  Starting\nError response from daemon: failed to create task for container: failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process: exec: "nosuch": executable file not found in $PATH\n',
    'exec: "nosuch": executable file not found in $PATH',
  ],
  [
    'a service that another waits for',
    ' Container shop-db-1  Waiting\n Container shop-db-1  Error\ndependency failed to start: container shop-db-1 is unhealthy\n',
    'dependency failed to start: container shop-db-1 is unhealthy',
  ],
  [
    'a service that cannot be scaled',
    'WARNING: The "web" service is using the custom container name "shop"\n',
    'The "web" service is using the custom container name "shop"',
  ],
  ['output without a reason', 'first\nlast\n', 'last'],
])('finds the error line in the output of %s', (_, output, line) => {
  expect(errorLine(plainLines(output))).toBe(line);
});

test('finds unset variables in the warnings of both Compose versions', () => {
  const older = 'WARNING: The TAG variable is not set. Defaulting to a blank string.';
  const newer = 'time="2026" level=warning msg="The \\"USER_ID\\" variable is not set. Defaulting to a blank string."';
  expect(unsetVariables([older, newer, newer, 'done'])).toEqual(['TAG', 'USER_ID']);
});

test.each([
  ['services:\n  web:\n    image: x\n   ports: [80]\n', 'line 4: All mapping items must start at the same column'],
  ['services:\n\tweb:\n', 'line 2: Tabs are not allowed as indentation'],
  ['x-some: &some { a: 1 }\nservices:\n  web: { <<: *some, image: "${TAG:-x}" }\n', null],
])('reports a YAML syntax error with its line: %j', (text, mistake) => {
  expect(yamlSyntaxError(text)).toBe(mistake);
});

test('strips colours and progress bars', () => {
  expect(plainLines('\u001B[1A\u001B[2KCreating web ... \u001B[32mdone\u001B[0m\r\n\r\n')).toEqual([
    'Creating web ... done',
  ]);
});
