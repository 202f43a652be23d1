"""A Django site with TLS and otherwise the defaults: autocommit, and a new connection for each request."""
from os import environ as env

import django
from django.conf import settings
from django.core.management import execute_from_command_line
from django.db import models
from django.http import HttpResponse
from django.urls import path

database = {key: env[f"DB_{key}"] for key in ("HOST", "PORT", "USER", "PASSWORD", "NAME")}
settings.configure(
    DEBUG=True, SECRET_KEY="test", ALLOWED_HOSTS=["*"], ROOT_URLCONF=__name__,
    DATABASES={"default": {"ENGINE": "django.db.backends.mysql", "OPTIONS": {"ssl": {"ssl": True}}, **database}})
django.setup()


class Attempt(models.Model):
    program = models.CharField(max_length=20)
    number = models.IntegerField()

    class Meta:
        app_label = "site"
        db_table = "attempts"


def page(request):
    if request.method == "POST":
        Attempt.objects.create(program="django", number=request.POST["title"])
        return HttpResponse(status=201)
    return HttpResponse(f"<p>{attempt.number}</p>" for attempt in Attempt.objects.order_by("-id")[:10])


urlpatterns = [path("", page)]
execute_from_command_line()
