broker_url = 'amqp://app:test@rabbitmq//'
result_backend = 'redis://redis/0'
beat_schedule = {'tick': {'task': 'celery.accumulate', 'schedule': 0.5, 'args': (1, 2)}}
