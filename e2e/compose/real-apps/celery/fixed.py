from default import *

redis_socket_timeout = 5
