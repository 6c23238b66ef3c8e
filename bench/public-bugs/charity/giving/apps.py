from django.apps import AppConfig


class GivingConfig(AppConfig):
    name = "giving"

    def ready(self):
        from . import signals  # noqa: F401
