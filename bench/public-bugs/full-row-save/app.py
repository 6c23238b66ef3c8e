"""Old: a PATCH of one flag saves every column, as Django REST framework does by default. New: it saves what was sent."""
from web import IS_FIXED, application, migrate
from django.db import models
from django.http import JsonResponse
from django.urls import path
from rest_framework import generics, serializers


class Addon(models.Model):
    name = models.TextField()
    auto_approval_disabled = models.BooleanField(default=False)
    needs_admin_review = models.BooleanField(default=False)
    modified = models.DateTimeField(auto_now=True)

    class Meta:
        app_label = 'reviewers'


class AddonSerializer(serializers.ModelSerializer):
    class Meta:
        model, fields = Addon, '__all__'

    def update(self, instance, validated_data):
        if not IS_FIXED:
            return super().update(instance, validated_data)
        for name, value in validated_data.items():
            setattr(instance, name, value)
        instance.save(update_fields=[*validated_data, 'modified'])
        return instance


migrate(Addon)
view = {'queryset': Addon.objects.all(), 'serializer_class': AddonSerializer}
urlpatterns = [
    path('health', lambda request: JsonResponse({})),
    path('addons', generics.CreateAPIView.as_view(**view)),
    path('addons/<int:pk>/flags', generics.RetrieveUpdateAPIView.as_view(**view)),
]
