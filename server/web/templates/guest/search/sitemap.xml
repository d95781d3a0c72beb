<?xml version="1.0" encoding="UTF-8"?>
{%- if let Some(parts) = parts %}
<sitemapindex xmlns="http://www.sitemaps.org/schemas/sitemap/0.9">
{%- for part in 0..*parts %}
<sitemap><loc>{{ origin }}/sitemap.xml?part={{ part }}</loc></sitemap>
{%- endfor %}
</sitemapindex>
{%- else %}
<urlset xmlns="http://www.sitemaps.org/schemas/sitemap/0.9">
{%- for (path, sign) in pages %}
<url><loc>{{ origin }}{{ path }}{{ sign }}lang=th</loc></url>
<url><loc>{{ origin }}{{ path }}{{ sign }}lang=en</loc></url>
{%- endfor %}
</urlset>
{%- endif %}
